//! TLS for clients and operators: certificates that are renewed without a restart, and encrypted
//! connections.

mod stream;
mod validity;

use std::ops::Range;
use std::path::Path;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant, SystemTime};

use ring::digest::{Context, SHA256};
use rustls::pki_types::pem::PemObject;
use rustls::pki_types::{CertificateDer, PrivateKeyDer};
use rustls::server::{ParsedCertificate, WebPkiClientVerifier};
use rustls::{RootCertStore, ServerConfig, crypto::ring as provider};

pub use stream::Stream;

use crate::config::{ConfigError, Tls, read_secret, unreadable};

/// The minimum interval between checks for changed files.
const LOOKED_EVERY: Duration = Duration::from_secs(1);

const UNSUPPORTED_KEY: &str = "this key is damaged, or of an unsupported kind: use RSA with 2,048 to 4,096 bits, \
    ECDSA with P-256 or P-384, or Ed25519";

/// Whether clients need a certificate, if the configuration names authorities.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Clients {
    /// The handshake fails unless the client presents a certificate.
    Identified,
    /// Clients may connect without a certificate. [`Stream::is_identified`] returns whether a
    /// client has presented one.
    Any,
}

/// The certificate and key of a node. New connections use the present content of their files.
#[derive(Debug)]
pub struct Certificates {
    files: Tls,
    clients: Clients,
    current: Mutex<Current>,
}

#[derive(Debug)]
struct Current {
    config: Arc<ServerConfig>,
    /// The earliest expiry in its chain of certificates, if that is known.
    expiry: Option<SystemTime>,
    /// The digest of the files when they were last read, usable or not.
    seen: Option<[u8; 32]>,
    /// When the files become valid, if they were read before that.
    awaited: Option<SystemTime>,
    looked: Instant,
}

impl Certificates {
    /// Reads the files.
    ///
    /// # Errors
    /// If one of them cannot be read, is invalid, or does not fit the others.
    pub fn load(files: &Tls, clients: Clients) -> Result<Self, ConfigError> {
        let contents = Contents::read(files)?;
        let config = Arc::new(contents.config(files, clients)?);
        if let Err(error) = contents.check_dates(files) {
            tracing::error!(%error, "clients will refuse this certificate");
        }
        let (expiry, seen) = (contents.period().map(|it| it.end), Some(contents.digest()));
        let current = Current { config, expiry, seen, awaited: None, looked: Instant::now() };
        Ok(Self { files: files.clone(), clients, current: Mutex::new(current) })
    }

    /// Whether the configuration names authorities of clients.
    pub(crate) const fn name_clients(&self) -> bool {
        self.files.client_ca.is_some()
    }

    /// When the certificate in use expires, if that is known.
    pub(crate) fn expiry(&self) -> Option<SystemTime> {
        self.current().expiry
    }

    /// The settings of a new connection.
    fn config(&self) -> Arc<ServerConfig> {
        Arc::clone(&self.current().config)
    }

    /// The present content of the files. If they have changed and cannot be used now, the earlier
    /// content stays.
    fn current(&self) -> MutexGuard<'_, Current> {
        let mut current = self.current.lock().unwrap_or_else(PoisonError::into_inner);
        if current.looked.elapsed() >= LOOKED_EVERY {
            current.looked = Instant::now();
            let contents = Contents::read(&self.files);
            let digest = contents.as_ref().ok().map(Contents::digest);
            let is_due = current.awaited.is_some_and(|at| at <= SystemTime::now());
            if digest != current.seen || is_due {
                (current.seen, current.awaited) = (digest, None);
                if let Err(error) = contents.and_then(|found| self.renew(&mut current, &found)) {
                    tracing::error!(%error, "the earlier certificate stays in use");
                }
            }
        }
        current
    }

    fn renew(&self, current: &mut Current, found: &Contents) -> Result<(), ConfigError> {
        let config = Arc::new(found.config(&self.files, self.clients)?);
        current.awaited = found.period().map(|it| it.start).filter(|at| *at > SystemTime::now());
        found.check_dates(&self.files)?;
        (current.config, current.expiry) = (config, found.period().map(|it| it.end));
        tracing::info!(certificate = %self.files.certificate.display(), "renewed");
        Ok(())
    }
}

/// The contents of the files.
struct Contents {
    certificate: Vec<u8>,
    key: String,
    client_ca: Option<Vec<u8>>,
}

impl Contents {
    fn read(files: &Tls) -> Result<Self, ConfigError> {
        let read = |path: &Path| std::fs::read(path).map_err(|error| unreadable(path, &error));
        Ok(Self {
            certificate: read(&files.certificate)?,
            key: read_secret(&files.key)?,
            client_ca: files.client_ca.as_deref().map(read).transpose()?,
        })
    }

    /// The period of each certificate of the chain, beginning with the node's own.
    fn periods(&self) -> impl Iterator<Item = Range<SystemTime>> {
        CertificateDer::pem_slice_iter(&self.certificate)
            .filter_map(|it| validity::period(&it.ok()?))
    }

    /// The time in which the whole chain is valid, if that is known.
    fn period(&self) -> Option<Range<SystemTime>> {
        self.periods().reduce(|all, one| all.start.max(one.start)..all.end.min(one.end))
    }

    fn check_dates(&self, files: &Tls) -> Result<(), ConfigError> {
        let now = SystemTime::now();
        let Some((number, period)) = (1..).zip(self.periods()).find(|(_, it)| !it.contains(&now))
        else {
            return Ok(());
        };
        let cause = if now < period.start { "is not valid yet" } else { "has expired" };
        let problem = format!("certificate {number} of this file {cause}");
        Err(ConfigError::of_file(&files.certificate, problem))
    }

    fn digest(&self) -> [u8; 32] {
        let mut context = Context::new(&SHA256);
        let client_ca = self.client_ca.as_deref().unwrap_or_default();
        for content in [&self.certificate, self.key.as_bytes(), client_ca] {
            context.update(&content.len().to_le_bytes());
            context.update(content);
        }
        let mut digest = [0; 32];
        digest.copy_from_slice(context.finish().as_ref());
        digest
    }

    fn config(&self, files: &Tls, clients: Clients) -> Result<ServerConfig, ConfigError> {
        let chain = certificates(&files.certificate, &self.certificate)?;
        let wrong = |path: &Path, problem: String| ConfigError::of_file(path, problem);
        // The parser's errors quote their input.
        let key = PrivateKeyDer::from_pem_slice(self.key.as_bytes()).map_err(|_| {
            let problem = "no private key in PEM form, with its line breaks and without a password";
            wrong(&files.key, problem.to_owned())
        })?;
        #[allow(deprecated, reason = "the alternative takes four times as long to compile")]
        let provider = Arc::new(provider::default_provider());
        let unusable = |path: &Path, error: &dyn std::fmt::Display| wrong(path, error.to_string());
        let builder = ServerConfig::builder_with_provider(Arc::clone(&provider))
            .with_safe_default_protocol_versions()
            .map_err(|error| unusable(&files.certificate, &error))?;
        let builder = match (&files.client_ca, &self.client_ca) {
            (Some(path), Some(content)) => {
                let mut roots = RootCertStore::empty();
                for authority in certificates(path, content)? {
                    roots.add(authority).map_err(|error| unusable(path, &error))?;
                }
                let verifier =
                    WebPkiClientVerifier::builder_with_provider(Arc::new(roots), provider);
                let verifier = match clients {
                    Clients::Identified => verifier,
                    Clients::Any => verifier.allow_unauthenticated(),
                };
                let verifier = verifier.build().map_err(|error| unusable(path, &error))?;
                builder.with_client_cert_verifier(verifier)
            }
            (_, _) => builder.with_no_client_auth(),
        };
        builder.with_single_cert(chain, key).map_err(|error| match error {
            rustls::Error::InconsistentKeys(_) => {
                let of = files.certificate.display();
                wrong(&files.key, format!("it does not belong to the certificate in {of}"))
            }
            _ => wrong(&files.key, UNSUPPORTED_KEY.to_owned()),
        })
    }
}

fn certificates(path: &Path, pem: &[u8]) -> Result<Vec<CertificateDer<'static>>, ConfigError> {
    let wrong = |problem| ConfigError::of_file(path, problem);
    let found: Result<Vec<_>, _> = CertificateDer::pem_slice_iter(pem).collect();
    // The parser's errors quote their input, and the file may hold the private key as well.
    let found = found.unwrap_or_default();
    let Some(first) = found.first() else {
        return Err(wrong("no certificate in PEM form, with its line breaks".to_owned()));
    };
    if validity::is_of_first_version(first) {
        let problem = "this certificate has X.509 version 1: issue one with an extension, such as subjectAltName";
        return Err(wrong(problem.to_owned()));
    }
    ParsedCertificate::try_from(first)
        .map_err(|error| wrong(format!("no certificate that can be used: {error}")))?;
    Ok(found)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::folder::Folder;
    use crate::private::new_file;

    fn is_over(expiry: Option<SystemTime>) -> bool {
        expiry.is_some_and(|at| at <= SystemTime::now())
    }

    fn read(name: &str) -> String {
        let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/certificates");
        std::fs::read_to_string(folder.join(name)).expect("it is there")
    }

    /// The error for these contents of the files.
    fn refusal(certificate: &str, key: &str) -> String {
        let files = Tls { certificate: "node.crt".into(), key: "node.key".into(), client_ca: None };
        let found = Contents { certificate: certificate.into(), key: key.into(), client_ca: None };
        let checked = found.config(&files, Clients::Any).and_then(|_| found.check_dates(&files));
        checked.expect_err("it is unusable").to_string()
    }

    #[test]
    fn every_certificate_of_a_chain_has_to_be_valid_now() {
        for (other, cause) in [("expired.crt", "has expired"), ("early.crt", "is not valid yet")] {
            let refusal = refusal(&(read("node.crt") + &read(other)), &read("node.key"));
            assert_eq!(refusal, format!("node.crt: certificate 2 of this file {cause}"));
        }
    }

    #[test]
    fn errors_quote_no_private_key() {
        let (certificate, key) = (read("node.crt"), read("node.key"));
        let joined = key.replace('\n', " ");
        let expected = "no private key in PEM form, with its line breaks and without a password";
        assert_eq!(refusal(&certificate, &joined), format!("node.key: {expected}"));
        let expected = "node.crt: no certificate in PEM form, with its line breaks";
        assert_eq!(refusal(&(certificate + &joined), &key), expected);
        let pasted = read_secret(Path::new(&key)).expect_err("it is no file").to_string();
        assert!(pasted.starts_with("the cluster file: ") && !pasted.contains("KEY"), "{pasted}");
    }

    #[test]
    fn an_expired_certificate_replaces_no_valid_one() {
        let folder = Folder::new("expiry");
        let files = Tls {
            certificate: folder.0.join("node.crt"),
            key: folder.0.join("node.key"),
            client_ca: None,
        };
        let install = |name: &str| {
            let from = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/certificates");
            for (kind, to) in [("crt", &files.certificate), ("key", &files.key)] {
                // The file does not exist the first time.
                let _ = std::fs::remove_file(to);
                let content = std::fs::read(from.join(format!("{name}.{kind}")));
                let mut file = new_file().open(to).expect("the folder is ours");
                std::io::Write::write_all(&mut file, &content.expect("it is there"))
                    .expect("there is room");
            }
        };
        install("expired");
        let certificates = Certificates::load(&files, Clients::Any).expect("they can be used");
        assert!(is_over(certificates.expiry()));
        let after = |name| {
            install(name);
            std::thread::sleep(LOOKED_EVERY);
            certificates.expiry()
        };
        let valid = after("node");
        assert!(valid.is_some() && !is_over(valid));
        assert_eq!(after("expired"), valid);
        assert!(after("renewed") >= valid);
    }
}
