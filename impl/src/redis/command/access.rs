//! Authentication and permissions of Redis connections: `AUTH`, and `HELLO` with `AUTH`.

use super::table::{Kind, find};
use crate::config::{Rights, Users};
use crate::redis::codec::{Arguments, Response};

/// The permissions of a connection.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Access {
    /// The authenticated user.
    user: Option<String>,
    rights: Option<Rights>,
    /// The connection's earlier users, whose commands may still wait.
    former: Vec<Option<String>>,
}

impl Access {
    /// The permissions of an unauthenticated connection. Without users, any client may do
    /// everything.
    #[must_use]
    pub(crate) fn new(users: Option<&Users>) -> Self {
        Self { user: None, rights: rights_of(None, users), former: Vec::new() }
    }

    /// Whether the connection may do anything but authenticate.
    #[must_use]
    pub(crate) const fn is_known(&self) -> bool {
        self.rights.is_some()
    }

    /// Whether the connection may write. A script is checked command by command.
    pub(crate) fn may_write(&self) -> bool {
        self.rights == Some(Rights::Write)
    }

    /// The response to a connection that has to authenticate first.
    #[must_use]
    pub(crate) fn no_auth() -> Response {
        Response::Error("NOAUTH Authentication required.".to_owned())
    }

    /// The response to an update whose user has lost the right to write since it arrived.
    pub(crate) fn no_longer() -> Response {
        Response::Error("NOPERM this user may no longer write, nothing was changed".to_owned())
    }

    /// The rights that are left for waiting commands, if a change of users reduces them.
    pub(crate) fn reduced(&self, before: Option<&Users>, after: &Users) -> Option<Option<Rights>> {
        let users = self.former.iter().chain([&self.user]).map(Option::as_deref);
        let changes = users.map(|user| (rights_of(user, before), rights_of(user, Some(after))));
        changes.filter(|(before, after)| after < before).map(|(_, after)| after).min()
    }

    /// Notes that no command waits.
    pub(crate) fn forget_former_users(&mut self) {
        self.former.clear();
    }

    fn switch_to(&mut self, user: Option<String>, rights: Option<Rights>) {
        let former = std::mem::replace(&mut self.user, user);
        if std::mem::replace(&mut self.rights, rights).is_some() && !self.former.contains(&former) {
            self.former.push(former);
        }
    }

    /// Applies changed users. Returns whether the connection may stay: its user was not removed.
    #[must_use]
    pub(crate) fn renew(&mut self, users: &Users) -> bool {
        self.rights = rights_of(self.user.as_deref(), Some(users));
        self.user.is_none() || self.rights.is_some()
    }

    /// Checks a command against the permissions. Removes the credentials from `HELLO`.
    ///
    /// # Errors
    /// With the response, if the command is refused or complete.
    pub(crate) fn authorize(
        &mut self,
        arguments: &mut Arguments,
        users: Option<&Users>,
    ) -> Result<(), Response> {
        let name = arguments.first().map(|name| name.to_ascii_uppercase()).unwrap_or_default();
        match name.as_slice() {
            b"AUTH" => Err(self.on_auth(&arguments[1..], users)),
            b"HELLO" => self.on_hello(arguments, users),
            b"QUIT" => Ok(()),
            b"RESET" => {
                self.switch_to(None, rights_of(None, users));
                Ok(())
            }
            other => {
                match (self.rights, find(other).filter(|it| !it.runs_script()).map(|it| it.kind)) {
                    (None, _) => Err(Self::no_auth()),
                    (Some(Rights::Read), Some(Kind::Update)) => {
                        let name = String::from_utf8_lossy(other).to_ascii_lowercase();
                        let text = format!("NOPERM this user may read only, and not run '{name}'");
                        Err(Response::Error(text))
                    }
                    (Some(Rights::Read | Rights::Write), _) => Ok(()),
                }
            }
        }
    }

    fn on_auth(&mut self, said: &[Vec<u8>], users: Option<&Users>) -> Response {
        match said {
            [password] => self.authenticate(None, password, users),
            [name, password] => self.authenticate(Some(name), password, users),
            [] => super::table::wrong_number("auth"),
            [_, _, _, ..] => Response::error("syntax error"),
        }
    }

    fn authenticate(
        &mut self,
        name: Option<&[u8]>,
        password: &[u8],
        users: Option<&Users>,
    ) -> Response {
        let Some(users) = users else {
            let text =
                "AUTH was called, but the cluster file has no users, so no password is needed";
            return Response::error(text);
        };
        match users.authenticate(name, password) {
            Some((name, rights)) => {
                self.switch_to(Some(name.to_owned()), Some(rights));
                Response::OK
            }
            None => {
                let text = "WRONGPASS invalid username-password pair or user is disabled.";
                Response::Error(text.to_owned())
            }
        }
    }

    /// `HELLO [version [AUTH user password] [SETNAME name]]`
    fn on_hello(
        &mut self,
        arguments: &mut Arguments,
        users: Option<&Users>,
    ) -> Result<(), Response> {
        let mut options = 2..arguments.len();
        while let Some(at) = options.next() {
            if arguments[at].eq_ignore_ascii_case(b"AUTH") && at + 2 < arguments.len() {
                let answer = self.authenticate(Some(&arguments[at + 1]), &arguments[at + 2], users);
                if answer != Response::OK {
                    return Err(answer);
                }
                arguments.drain(at..at + 3);
                break;
            }
            // Skips the value of `SETNAME`.
            options.next();
        }
        match self.rights {
            Some(_) => Ok(()),
            None => Err(Response::Error(
                "NOAUTH HELLO must be called with the client already authenticated, otherwise the \
                 HELLO <proto> AUTH <user> <pass> option can be used to authenticate the client and \
                 select the RESP protocol version at the same time"
                    .to_owned(),
            )),
        }
    }
}

/// The rights of a user, or of a client that has not authenticated.
fn rights_of(user: Option<&str>, users: Option<&Users>) -> Option<Rights> {
    let Some(users) = users else { return Some(Rights::Write) };
    user.map_or_else(|| users.unnamed(), |name| users.rights_of(name))
}

#[cfg(test)]
mod tests {
    use std::path::Path;

    use super::*;

    const USERS: &str =
        "[default]\npassword = \"all\"\n[reader]\npassword = \"some\"\nrights = \"read\"";

    /// The response to a command that ends here, or else the arguments that remain.
    fn judged(access: &mut Access, users: Option<&Users>, words: &str) -> Result<String, String> {
        let mut arguments = words.split(' ').map(|word| word.as_bytes().to_vec()).collect();
        match access.authorize(&mut arguments, users) {
            Ok(()) => Ok(String::from_utf8_lossy(&arguments.join(&b' ')).into_owned()),
            Err(Response::Error(text)) => {
                Err(text.split(' ').next().unwrap_or_default().to_owned())
            }
            Err(other) => Err(format!("{other:?}")),
        }
    }

    #[test]
    fn a_connection_has_the_permissions_of_its_user() {
        let users = Users::parse(Path::new("users.toml"), USERS).expect("it is right");
        let mut access = Access::new(Some(&users));
        let ok = || Err(format!("{:?}", Response::OK));
        for (words, expected) in [
            ("GET x", Err("NOAUTH".to_owned())),
            ("HELLO 3", Err("NOAUTH".to_owned())),
            ("AUTH guess", Err("WRONGPASS".to_owned())),
            ("AUTH reader some", ok()),
            ("get x", Ok("get x".to_owned())),
            ("set x 1", Err("NOPERM".to_owned())),
            ("RESET", Ok("RESET".to_owned())),
            ("GET x", Err("NOAUTH".to_owned())),
            ("HELLO 3 SETNAME me AUTH default all", Ok("HELLO 3 SETNAME me".to_owned())),
            ("SET x 1", Ok("SET x 1".to_owned())),
            ("AUTH a b c", Err("ERR".to_owned())),
        ] {
            assert_eq!(judged(&mut access, Some(&users), words), expected, "{words}");
        }
    }

    #[test]
    fn changed_users_affect_connections_that_are_open() {
        let users = |text| Users::parse(Path::new("users.toml"), text).expect("it is right");
        let before = users(USERS);
        let mut access = Access::new(Some(&before));
        assert!(!access.is_known());
        assert!(
            judged(&mut access, Some(&before), "AUTH default all").is_err_and(|ok| ok != "ERR")
        );
        let less = users("[default]\npassword = \"other\"\nrights = \"read\"");
        assert!(access.renew(&less), "a new password ends no connection");
        assert_eq!(judged(&mut access, Some(&less), "SET x 1"), Err("NOPERM".to_owned()));
        assert!(!access.renew(&users("[reader]\npassword = \"some\"")), "its user is gone");
        assert!(Access::new(Some(&before)).renew(&less), "it can still authenticate");
    }

    #[test]
    fn without_users_any_client_may_do_everything() {
        let mut access = Access::new(None);
        assert_eq!(judged(&mut access, None, "SET x 1"), Ok("SET x 1".to_owned()));
        assert_eq!(judged(&mut access, None, "AUTH x"), Err("ERR".to_owned()));
    }
}
