//! A client of etcd over gRPC, with the parts of HTTP/2 that one request at a time needs (RFC 9113,
//! RFC 7541).
//!
//! etcd's own clients use gRPC. Its JSON gateway is slower, and would make the comparison unfair.

use crate::speaker::{Heard, Speaker};

const PREFACE: &[u8] = b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n";

const DATA: u8 = 0;
const HEADERS: u8 = 1;
const RESET: u8 = 3;
const SETTINGS: u8 = 4;
const PING: u8 = 6;
const GO_AWAY: u8 = 7;
const WINDOW_UPDATE: u8 = 8;

const ACKNOWLEDGED: u8 = 1;
const END_STREAM: u8 = 1;
const END_HEADERS: u8 = 4;

/// The length of a frame's header.
const FRAME_HEADER: usize = 9;

/// A field of a protobuf message. Fields are numbered from 1, in their order.
pub(crate) enum Field<'a> {
    Number(usize),
    Bytes(&'a [u8]),
}

/// One connection.
#[derive(Default)]
pub(crate) struct Grpc {
    /// The number of the last stream. Client streams have odd numbers.
    stream: u32,
    /// Whether the response has had a message: an error has none.
    has_message: bool,
    received: Vec<u8>,
}

impl Grpc {
    /// Appends a call of the method `path`.
    pub(crate) fn call(&mut self, path: &str, fields: &[Field<'_>], out: &mut Vec<u8>) {
        // `:method` and `:scheme` are in the static table, and so is the name of `:path`.
        let mut block = vec![0x83, 0x86, 0x04];
        string(path, &mut block);
        if self.stream == 0 {
            out.extend_from_slice(PREFACE);
            frame(SETTINGS, 0, 0, &[], out);
            // A window for all responses of a run.
            frame(WINDOW_UPDATE, 0, 0, &0x7fff_0000_u32.to_be_bytes(), out);
            self.stream = 1;
            first_headers(&mut block);
        } else {
            self.stream += 2;
            // The three headers that the first request has added to the table.
            block.extend([0xc0, 0xbf, 0xbe]);
        }
        self.has_message = false;
        frame(HEADERS, END_HEADERS, self.stream, &block, out);
        let message = encode(fields);
        let body = [&[0][..], &(message.len() as u32).to_be_bytes(), &message].concat();
        frame(DATA, END_STREAM, self.stream, &body, out);
    }
}

impl Speaker for Grpc {
    fn ask(&mut self, key: &str, value: &[u8], out: &mut Vec<u8>) {
        self.call(
            "/etcdserverpb.KV/Put",
            &[Field::Bytes(key.as_bytes()), Field::Bytes(value)],
            out,
        );
    }

    fn hear(&mut self, bytes: &[u8], out: &mut Vec<u8>) -> Result<Heard, String> {
        self.received.extend_from_slice(bytes);
        let mut is_answered = false;
        let mut at = 0;
        while let Some(head) = self.received.get(at..at + FRAME_HEADER) {
            let length = u32::from_be_bytes([0, head[0], head[1], head[2]]) as usize;
            let (kind, flags) = (head[3], head[4]);
            let Some(payload) = self.received.get(at + FRAME_HEADER..at + FRAME_HEADER + length)
            else {
                break;
            };
            match kind {
                DATA => self.has_message = true,
                HEADERS if flags & END_STREAM != 0 && self.has_message => is_answered = true,
                HEADERS if flags & END_STREAM != 0 => {
                    let said = String::from_utf8_lossy(payload);
                    return Err(format!("etcd refuses a call: {said:?}"));
                }
                SETTINGS if flags & ACKNOWLEDGED == 0 => frame(SETTINGS, ACKNOWLEDGED, 0, &[], out),
                PING if flags & ACKNOWLEDGED == 0 => frame(PING, ACKNOWLEDGED, 0, payload, out),
                RESET | GO_AWAY => return Err(format!("etcd ends the connection: {payload:?}")),
                // Ignored: window updates and settings, which do not matter for small requests.
                _ => {}
            }
            at += FRAME_HEADER + length;
        }
        self.received.drain(..at);
        Ok(if is_answered { Heard::Answer } else { Heard::Part })
    }
}

/// Appends the headers that the first request adds to the connection's table.
fn first_headers(block: &mut Vec<u8>) {
    // `:authority` and `content-type` have their names in the static table.
    for (name, value) in [(1, "localhost"), (31, "application/grpc")] {
        block.push(0x40 | name);
        string(value, block);
    }
    block.push(0x40);
    string("te", block);
    string("trailers", block);
}

fn encode(fields: &[Field<'_>]) -> Vec<u8> {
    let mut message = Vec::new();
    for (number, field) in (1_u8..).zip(fields) {
        let (kind, first, rest) = match field {
            Field::Number(value) => (0, *value, &[][..]),
            Field::Bytes(bytes) => (2, bytes.len(), *bytes),
        };
        message.push(number << 3 | kind);
        varint(first, &mut message);
        message.extend_from_slice(rest);
    }
    message
}

fn string(text: &str, block: &mut Vec<u8>) {
    block.push(text.len() as u8);
    block.extend_from_slice(text.as_bytes());
}

fn varint(mut number: usize, out: &mut Vec<u8>) {
    while number >= 0x80 {
        out.push(number as u8 | 0x80);
        number >>= 7;
    }
    out.push(number as u8);
}

fn frame(kind: u8, flags: u8, stream: u32, payload: &[u8], out: &mut Vec<u8>) {
    out.extend_from_slice(&(payload.len() as u32).to_be_bytes()[1..]);
    out.extend_from_slice(&[kind, flags]);
    out.extend_from_slice(&stream.to_be_bytes());
    out.extend_from_slice(payload);
}
