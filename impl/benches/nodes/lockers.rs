//! Clients that take a lock and release it at once. The two steps count as one request.

use crate::grpc::{Field, Grpc};
use crate::resp::encode;
use crate::speaker::{Heard, Speaker};

/// Deletes the lock if this client holds it, as the locks of Redis libraries do.
const RELEASE: &[u8] =
    b"if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) end return 0";

/// A Redis lock: `SET NX PX`, which is repeated while another client holds the lock, and then a
/// script.
pub(crate) struct RedisLocker {
    owner: String,
    lock: String,
    received: Vec<u8>,
}

impl RedisLocker {
    pub(crate) fn new(client: usize) -> Self {
        Self { owner: format!("client-{client}"), lock: String::new(), received: Vec::new() }
    }

    fn acquire(&self, out: &mut Vec<u8>) {
        let (lock, owner) = (self.lock.as_bytes(), self.owner.as_bytes());
        encode(&[b"SET", lock, owner, b"NX", b"PX", b"30000"], out);
    }
}

impl Speaker for RedisLocker {
    fn ask(&mut self, key: &str, _: &[u8], out: &mut Vec<u8>) {
        self.lock = format!("lock:{key}");
        self.acquire(out);
    }

    fn hear(&mut self, bytes: &[u8], out: &mut Vec<u8>) -> Result<Heard, String> {
        self.received.extend_from_slice(bytes);
        if !self.received.ends_with(b"\r\n") {
            return Ok(Heard::Part);
        }
        let (lock, owner) = (self.lock.as_bytes(), self.owner.as_bytes());
        match &std::mem::take(&mut self.received)[..] {
            b"$-1\r\n" => self.acquire(out),
            b"+OK\r\n" => encode(&[b"EVAL", RELEASE, b"1", lock, owner], out),
            b":1\r\n" => return Ok(Heard::Answer),
            other => return Err(format!("a lock was answered {}", other.escape_ascii())),
        }
        Ok(Heard::Part)
    }
}

/// The lock service of etcd. Each client has one lease for the whole run.
pub(crate) struct EtcdLocker {
    grpc: Grpc,
    lease: usize,
    lock: String,
    waits_for: Option<Call>,
}

#[derive(Clone, Copy)]
enum Call {
    Grant,
    Lock,
    Unlock,
}

impl EtcdLocker {
    pub(crate) fn new(client: usize) -> Self {
        Self { grpc: Grpc::default(), lease: client + 1, lock: String::new(), waits_for: None }
    }

    fn send(&mut self, call: Call, out: &mut Vec<u8>) {
        let (lease, held) = (Field::Number(self.lease), format!("{}/{:x}", self.lock, self.lease));
        let (path, fields) = match call {
            Call::Grant => ("/etcdserverpb.Lease/LeaseGrant", vec![Field::Number(3_600), lease]),
            Call::Lock => ("/v3lockpb.Lock/Lock", vec![Field::Bytes(self.lock.as_bytes()), lease]),
            Call::Unlock => ("/v3lockpb.Lock/Unlock", vec![Field::Bytes(held.as_bytes())]),
        };
        self.grpc.call(path, &fields, out);
        self.waits_for = Some(call);
    }
}

impl Speaker for EtcdLocker {
    fn ask(&mut self, key: &str, _: &[u8], out: &mut Vec<u8>) {
        self.lock = format!("lock:{key}");
        self.send(if self.waits_for.is_some() { Call::Lock } else { Call::Grant }, out);
    }

    fn hear(&mut self, bytes: &[u8], out: &mut Vec<u8>) -> Result<Heard, String> {
        match (self.grpc.hear(bytes, out)?, self.waits_for) {
            (Heard::Answer, Some(Call::Grant)) => self.send(Call::Lock, out),
            (Heard::Answer, Some(Call::Lock)) => self.send(Call::Unlock, out),
            (heard, _) => return Ok(heard),
        }
        Ok(Heard::Part)
    }
}
