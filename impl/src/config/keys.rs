//! Handles the files with encryption keys. A cluster has either one shared secret, or one secret
//! for each pair of replicas.

use std::collections::BTreeMap;
use std::fmt;
use std::io::Write;
use std::os::unix::fs::{OpenOptionsExt, PermissionsExt};
use std::path::Path;

use holdfast_models::vocabulary::ReplicaId;
use ring::rand::{SecureRandom, SystemRandom};
use serde::Deserialize;
use serde::de::DeserializeOwned;
use toml::Spanned;

use holdfast_cluster_file::{ConfigError, Source};

/// A secret of 32 bytes. It is never printed.
#[derive(Clone, PartialEq, Eq)]
pub struct Secret(pub [u8; 32]);

impl fmt::Debug for Secret {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Secret(..)")
    }
}

impl Secret {
    /// A new random secret.
    ///
    /// # Errors
    /// If the operating system has no random numbers.
    pub fn random() -> std::io::Result<Self> {
        let mut bytes = [0; 32];
        let failed = |_| std::io::Error::other("the operating system gives no random numbers");
        SystemRandom::new().fill(&mut bytes).map_err(failed)?;
        Ok(Self(bytes))
    }

    fn written(&self) -> String {
        self.0.iter().map(|byte| format!("{byte:02x}")).collect()
    }

    fn read(text: &str) -> Result<Self, String> {
        digits(text, "as `node keygen` writes them").map(Self)
    }
}

/// Parses 32 bytes from hexadecimal digits. `written` completes the error.
pub(super) fn digits(text: &str, written: &str) -> Result<[u8; 32], String> {
    let wanted = || format!("64 hexadecimal digits are expected, {written}");
    if text.len() != 64 || !text.is_ascii() {
        return Err(wanted());
    }
    let mut bytes = [0; 32];
    for (index, byte) in bytes.iter_mut().enumerate() {
        let digits = &text[2 * index..2 * index + 2];
        *byte = u8::from_str_radix(digits, 16).map_err(|_| wanted())?;
    }
    Ok(bytes)
}

/// The text of a file that other users must not read.
pub(crate) fn read_secret(path: &Path) -> Result<String, ConfigError> {
    let failed = |error| unreadable(path, &error);
    let mode = std::fs::metadata(path).map_err(failed)?.permissions().mode();
    // Systemd and Kubernetes mount secrets so that the group of the service reads them.
    if mode & 0o037 != 0 {
        let problem = format!(
            "other users can access this file, or its group can change it (mode {:03o}): run chmod 600 on it",
            mode & 0o777
        );
        return Err(ConfigError::of_file(path, problem));
    }
    std::fs::read_to_string(path).map_err(failed)
}

/// The error for a file that cannot be read. A secret that was pasted in place of the file's name
/// is left out.
pub(crate) fn unreadable(path: &Path, error: &std::io::Error) -> ConfigError {
    let name = path.to_string_lossy();
    let mut encoded = name.split(|it: char| !it.is_ascii_alphanumeric() && !"+/".contains(it));
    if encoded.any(|it| it.len() >= 64) || name.contains(['\n', '"']) || name.contains("-----") {
        let problem = format!(
            "it names a file that cannot be read: {error}. The name is left out, because it looks like the content of \
             a file of secrets"
        );
        return ConfigError::of_file(Path::new("the cluster file"), problem);
    }
    ConfigError::of_file(path, format!("cannot be read: {error}"))
}

/// Parses a file of secrets. An error has only the line and the sentence `expected`, because the
/// parser's messages quote their input.
pub(super) fn parse_secret<T: DeserializeOwned>(
    source: &Source<'_>,
    expected: &str,
) -> Result<T, ConfigError> {
    source.parse().map_err(|ConfigError { file, line, .. }| ConfigError {
        file,
        line,
        field: String::new(),
        problem: expected.to_owned(),
    })
}

/// The content of a key file.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Keys {
    /// One secret for the cluster: its owner can impersonate every replica.
    Cluster(Secret),
    /// A secret for each other replica: this file is enough to impersonate one replica only.
    Pairs(BTreeMap<ReplicaId, Secret>),
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct KeyFile {
    cluster: Option<Spanned<String>>,
    #[serde(default)]
    pairs: BTreeMap<String, Spanned<String>>,
}

impl Keys {
    /// Reads the key file of replica `me` in a cluster of `replicas`.
    ///
    /// # Errors
    /// If it cannot be read, if other users may read it, or if a secret is missing.
    pub fn load(path: &Path, me: ReplicaId, replicas: usize) -> Result<Self, ConfigError> {
        let text = read_secret(path)?;
        Self::parse(path, &text, me, replicas)
    }

    fn parse(path: &Path, text: &str, me: ReplicaId, count: usize) -> Result<Self, ConfigError> {
        let source = Source::new(path, text);
        let file: KeyFile =
            parse_secret(&source, "this is no key file as `node keygen` writes them")?;
        let secret = |said: &Spanned<String>, field: &str| {
            Secret::read(said.get_ref()).map_err(|wanted| source.wrong(said.span(), field, wanted))
        };
        if let Some(cluster) = &file.cluster {
            if !file.pairs.is_empty() {
                let problem = "a key file has either one secret for the cluster or one for each pair of replicas, not both";
                return Err(source.wrong(cluster.span(), "cluster", problem));
            }
            return Ok(Self::Cluster(secret(cluster, "cluster")?));
        }
        let mut pairs = BTreeMap::new();
        for other in (0..count as u8).filter(|other| *other != me.0) {
            let Some(said) = file.pairs.get(&other.to_string()) else {
                let problem = format!(
                    "no secret for replica {other}: generate key files for all replicas with `node keygen --pairs`"
                );
                return Err(ConfigError::of_file(path, problem));
            };
            pairs.insert(ReplicaId(other), secret(said, &format!("pairs.{other}"))?);
        }
        Ok(Self::Pairs(pairs))
    }

    /// The secret that is shared with `other`.
    #[must_use]
    pub(crate) fn shared_with(&self, other: ReplicaId) -> Option<&Secret> {
        match self {
            Self::Cluster(secret) => Some(secret),
            Self::Pairs(secrets) => secrets.get(&other),
        }
    }

    /// The single secret in a file of `node keygen`.
    ///
    /// # Errors
    /// If it cannot be read, or has secrets for pairs of replicas.
    pub(crate) fn load_one(path: &Path) -> Result<Secret, ConfigError> {
        match Self::load(path, ReplicaId(0), 1)? {
            Self::Cluster(secret) => Ok(secret),
            Self::Pairs(_) => {
                let problem = "this file has secrets for pairs of replicas, but clients need a single secret: generate it with `node \
                     keygen FILE`";
                Err(ConfigError::of_file(path, problem.to_owned()))
            }
        }
    }

    /// Writes a key file with a new secret for the cluster.
    ///
    /// # Errors
    /// If the file exists or cannot be written.
    pub fn generate(path: &Path) -> std::io::Result<()> {
        write_new(path, &format!("cluster = \"{}\"\n", Secret::random()?.written()))
    }

    /// Writes a key file for each of `replicas`, `folder/replica-0.key` and so on, with a secret
    /// for each pair.
    ///
    /// # Errors
    /// If one of them exists or cannot be written.
    pub(crate) fn generate_pairs(folder: &Path, replicas: u8) -> std::io::Result<()> {
        let mut files = vec!["[pairs]\n".to_owned(); usize::from(replicas)];
        for low in 0..replicas {
            for high in low + 1..replicas {
                let secret = Secret::random()?.written();
                files[usize::from(low)].push_str(&format!("{high} = \"{secret}\"\n"));
                files[usize::from(high)].push_str(&format!("{low} = \"{secret}\"\n"));
            }
        }
        for (id, text) in files.iter().enumerate() {
            write_new(&folder.join(format!("replica-{id}.key")), text)?;
        }
        Ok(())
    }
}

/// Writes a new file that only its owner can read.
fn write_new(path: &Path, text: &str) -> std::io::Result<()> {
    let mut file =
        std::fs::OpenOptions::new().write(true).create_new(true).mode(0o600).open(path)?;
    file.write_all(text.as_bytes())?;
    file.sync_all()
}
