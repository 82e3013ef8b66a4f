//! The little HTTP that Holdfast's programs speak: one request for each connection.

use std::io::{self, Read, Write};

pub use httparse::Request;

/// The most headers of a message.
const MOST_HEADERS: usize = 100;

/// The status of a response such as `200 OK`, its content type and its body.
pub type Page = (&'static str, &'static str, String);

/// The content type of plain text.
pub const TEXT: &str = "text/plain; charset=utf-8";

/// Reads the request line and the headers, which may have `longest` bytes.
///
/// # Errors
/// If the stream fails, or ends before they do.
pub fn read_head(stream: impl Read, longest: u64) -> io::Result<Vec<u8>> {
    let (mut head, mut stream, mut chunk) = (Vec::new(), stream.take(longest), [0; 8_192]);
    loop {
        match stream.read(&mut chunk) {
            Ok(0) => return Err(io::ErrorKind::UnexpectedEof.into()),
            Ok(length) => head.extend_from_slice(&chunk[..length]),
            Err(error) if error.kind() == io::ErrorKind::Interrupted => {}
            Err(error) => return Err(error),
        }
        let mut headers = [httparse::EMPTY_HEADER; MOST_HEADERS];
        if !Request::new(&mut headers).parse(&head).is_ok_and(|it| it.is_partial()) {
            return Ok(head);
        }
    }
}

/// The response to the request in `head`. If the request is valid, `answer` computes its page.
pub fn response(head: &[u8], answer: impl FnOnce(&Request<'_, '_>) -> Page) -> String {
    let mut headers = [httparse::EMPTY_HEADER; MOST_HEADERS];
    let mut request = Request::new(&mut headers);
    let (status, kind, body) = match request.parse(head) {
        Ok(_) => answer(&request),
        Err(error) => ("400 Bad Request", TEXT, format!("{error}\n")),
    };
    format!(
        "HTTP/1.1 {status}\r\nContent-Type: {kind}\r\nContent-Length: {}\r\n\
         X-Content-Type-Options: nosniff\r\nCache-Control: no-store\r\nConnection: close\r\n\r\n{}",
        body.len(),
        if request.method == Some("HEAD") { "" } else { &body }
    )
}

/// Asks for `path`, and returns the status code and the body.
///
/// # Errors
/// If the stream fails, or the answer is no HTTP.
pub fn get(mut stream: impl Read + Write, path: &str) -> io::Result<(u16, String)> {
    // With version 1.0, the body is not chunked, and ends with the connection.
    stream.write_all(format!("GET {path} HTTP/1.0\r\n\r\n").as_bytes())?;
    let answer = io::read_to_string(stream)?;
    let mut headers = [httparse::EMPTY_HEADER; MOST_HEADERS];
    let mut response = httparse::Response::new(&mut headers);
    match (response.parse(answer.as_bytes()).map_err(io::Error::other)?, response.code) {
        (httparse::Status::Complete(head), Some(code)) => Ok((code, answer[head..].to_owned())),
        _ => Err(io::ErrorKind::UnexpectedEof.into()),
    }
}
