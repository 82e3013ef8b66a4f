//! Tests of a leader with a slow disk.

use std::net::UdpSocket;
use std::sync::Mutex;
use std::sync::mpsc::Sender;

use super::*;
use crate::uninterrupted::uninterrupted;

type Event = Box<dyn FnOnce() + Send>;

/// A disk that calls a hook once, during the next sync.
#[derive(Clone)]
struct SlowDisk {
    disk: FaultyDisk,
    during_sync: Arc<Mutex<Option<Event>>>,
}

impl Disk for SlowDisk {
    fn sync(&self, name: &str) -> std::io::Result<()> {
        let during = self.during_sync.lock().expect("nothing panics meanwhile").take();
        during.into_iter().for_each(|during| during());
        self.disk.sync(name)
    }

    fn list(&self) -> std::io::Result<Vec<String>> {
        self.disk.list()
    }

    fn read(&self, name: &str) -> std::io::Result<Vec<u8>> {
        self.disk.read(name)
    }

    fn append(&self, name: &str, bytes: &[u8]) -> std::io::Result<()> {
        self.disk.append(name, bytes)
    }

    fn overwrite(&self, name: &str, offset: u64, bytes: &[u8]) -> std::io::Result<()> {
        self.disk.overwrite(name, offset, bytes)
    }

    fn truncate(&self, name: &str, length: u64) -> std::io::Result<()> {
        self.disk.truncate(name, length)
    }

    fn rename(&self, from: &str, to: &str) -> std::io::Result<()> {
        self.disk.rename(from, to)
    }

    fn remove(&self, name: &str) -> std::io::Result<()> {
        self.disk.remove(name)
    }

    fn sync_names(&self) -> std::io::Result<()> {
        self.disk.sync_names()
    }
}

/// The messages that arrive at a follower from now on, until it would suspect the leader.
fn heard(follower: &UdpSocket) -> Vec<Message> {
    let boot = Boot { count: 1, salt: 2 };
    let me = Identity { me: ReplicaId(1), replicas: 3, cluster: 1, configuration: 1, boot };
    let mut wire = Wire::new(me, &Keys::Cluster(Secret([7; 32])), 1_200, 1 << 20);
    let (mut buffer, mut delivered) = (vec![0; 2_000], Vec::new());
    // Discard the messages from before the sync.
    follower.set_nonblocking(true).expect("it is bound");
    while follower.recv(&mut buffer).is_ok() {}
    follower.set_nonblocking(false).expect("it is bound");
    while let Ok(length) = uninterrupted(|| follower.recv(&mut buffer)) {
        wire.open(&mut buffer[..length], Moment(1), &mut delivered).expect("it is authentic");
    }
    let read =
        |(_, bytes): &(_, Vec<u8>)| postcard::from_bytes(&bytes[1..]).expect("it is a message");
    delivered.iter().map(read).collect()
}

/// Writes to a leader whose sync blocks for as long as its follower receives messages. Returns
/// those messages.
fn heard_during_a_sync() -> Vec<Message> {
    let bind = || UdpSocket::bind("127.0.0.1:0").expect("some port is free");
    let followers = [bind(), bind()];
    let addresses = followers.each_ref().map(|socket| socket.local_addr().expect("it is bound"));
    let own = SocketAddr::from(([127, 0, 0, 1], 0));
    let sockets = Sockets::bind(own, [own].into_iter().chain(addresses).map(Some).collect())
        .expect("some port is free");
    let status = Status::new("test".to_owned(), ME, 1);
    let (submitter, submitted) = Submitter::new(8, Vec::new(), status, sockets.waker());
    let disk = SlowDisk { disk: FaultyDisk::default(), during_sync: Arc::default() };
    let during_sync = Arc::clone(&disk.during_sync);
    let mut driver = on((disk, Writing::Aside), SingleLeader::majority(3), 3, 1 << 20);
    driver.settings.timers.suspect = Duration::from_millis(400);
    let stop = Arc::new(AtomicBool::new(false));
    let stopping = Arc::clone(&stop);
    let (tell, told): (Sender<Vec<Message>>, _) = channel();
    let [follower, _other] = followers;
    let write_slowly = std::thread::spawn(move || {
        // The leader has started, and repeats that it leads.
        for _ in 0..3 {
            follower.recv(&mut [0; 2_000]).expect("it is there");
        }
        let timeout = Some(Duration::from_secs(2));
        follower.set_read_timeout(timeout).expect("the timeout is not zero");
        let during = Box::new(move || {
            stopping.store(true, Ordering::Release);
            tell.send(heard(&follower)).expect("the test holds the receiver");
        });
        *during_sync.lock().expect("nothing panics meanwhile") = Some(during);
        submitter.submit(write(1, 10, |_| {})).expect("there is room");
        submitter
    });
    let status = Status::new("test".to_owned(), ME, 1);
    let (unused, _) = Submitter::new(8, Vec::new(), status, || ());
    run(driver, sockets, &unused, submitted, Arc::new(Board::default()), &stop).expect("it stops");
    write_slowly.join().expect("nothing fails");
    told.recv().expect("the disk was synced")
}

#[test]
fn followers_hear_of_a_leader_that_waits_for_its_disk_but_not_for_ever() {
    let heard = heard_during_a_sync();
    assert!((4..=17).contains(&heard.len()), "{} messages", heard.len());
    for message in heard {
        let Message::Append { entries, .. } = message else { panic!("{message:?}") };
        assert!(entries.is_empty(), "an entry that is not on disk");
    }
}
