//! TLS for clients and operators: certificates that are renewed without a restart, and encrypted
//! connections.

mod stream;
mod validity;

use std::path::Path;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant, SystemTime};

use ring::digest::{Context, SHA256};
use rustls::pki_types::pem::{self, PemObject};
use rustls::pki_types::{CertificateDer, PrivateKeyDer};
use rustls::server::{ParsedCertificate, WebPkiClientVerifier};
use rustls::{RootCertStore, ServerConfig, crypto::ring as provider};

pub use stream::Stream;

use crate::config::{ConfigError, Tls, read_secret};

/// The minimum interval between checks for changed files.
const LOOKED_EVERY: Duration = Duration::from_secs(1);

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
    /// When its certificate expires, if that is known.
    expiry: Option<SystemTime>,
    /// The digest of the files when they were last read, usable or not.
    seen: Option<[u8; 32]>,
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
        let expiry = contents.expiry();
        if is_over(expiry) {
            let certificate = files.certificate.display();
            tracing::error!(%certificate, "this certificate has expired, so clients will refuse it");
        }
        let seen = Some(contents.digest());
        let current = Current { config, expiry, seen, looked: Instant::now() };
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

    /// The present content of the files. If they have changed and are invalid or expired, the
    /// earlier content stays.
    fn current(&self) -> MutexGuard<'_, Current> {
        let mut current = self.current.lock().unwrap_or_else(PoisonError::into_inner);
        if current.looked.elapsed() >= LOOKED_EVERY {
            current.looked = Instant::now();
            let contents = Contents::read(&self.files);
            let digest = contents.as_ref().ok().map(Contents::digest);
            if digest != current.seen {
                current.seen = digest;
                let renewed = contents.and_then(|found| {
                    Ok((found.config(&self.files, self.clients)?, found.expiry()))
                });
                match renewed {
                    Ok((_, expiry)) if is_over(expiry) && !is_over(current.expiry) => {
                        let certificate = self.files.certificate.display();
                        tracing::error!(%certificate, "has expired: the earlier certificate stays in use");
                    }
                    Ok((config, expiry)) => {
                        (current.config, current.expiry) = (Arc::new(config), expiry);
                        tracing::info!(certificate = %self.files.certificate.display(), "renewed");
                    }
                    Err(error) => tracing::error!(%error, "the earlier certificate stays in use"),
                }
            }
        }
        current
    }
}

/// Whether this time has passed.
fn is_over(expiry: Option<SystemTime>) -> bool {
    expiry.is_some_and(|at| at <= SystemTime::now())
}

/// The contents of the files.
struct Contents {
    certificate: Vec<u8>,
    key: String,
    client_ca: Option<Vec<u8>>,
}

impl Contents {
    fn read(files: &Tls) -> Result<Self, ConfigError> {
        let read = |path: &Path| {
            let failed = |error| ConfigError::of_file(path, format!("cannot be read: {error}"));
            std::fs::read(path).map_err(failed)
        };
        Ok(Self {
            certificate: read(&files.certificate)?,
            key: read_secret(&files.key)?,
            client_ca: files.client_ca.as_deref().map(read).transpose()?,
        })
    }

    fn expiry(&self) -> Option<SystemTime> {
        validity::expiry(&CertificateDer::from_pem_slice(&self.certificate).ok()?)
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
        let key = PrivateKeyDer::from_pem_slice(self.key.as_bytes()).map_err(|error| {
            let problem = match error {
                pem::Error::NoItemsFound => "no private key in PEM form without a password".into(),
                other => format!("no private key in PEM form: {other}"),
            };
            wrong(&files.key, problem)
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
            other => unusable(&files.key, &other),
        })
    }
}

fn certificates(path: &Path, pem: &[u8]) -> Result<Vec<CertificateDer<'static>>, ConfigError> {
    let wrong = |problem| ConfigError::of_file(path, problem);
    let found: Result<Vec<_>, _> = CertificateDer::pem_slice_iter(pem).collect();
    let found = found.map_err(|error| wrong(format!("no certificate in PEM form: {error}")))?;
    let Some(first) = found.first() else {
        return Err(wrong("no certificate in PEM form".to_owned()));
    };
    ParsedCertificate::try_from(first)
        .map_err(|error| wrong(format!("no certificate that can be used: {error}")))?;
    Ok(found)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::folder::Folder;
    use crate::private::new_file;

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
