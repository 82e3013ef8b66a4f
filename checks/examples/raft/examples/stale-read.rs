//! Reproduces a stale read in the crate `raft` step by step, without using Holdfast. It uses the
//! crate's default settings and a unique context for each read, and delivers two messages twice.

use raft::prelude::*;
use raft::storage::MemStorage;

type Node = RawNode<MemStorage>;

/// Delivers all messages among `up`. Returns them, and the reads that became ready.
fn settle(nodes: &mut [Node], up: &[u64]) -> (Vec<Message>, Vec<ReadState>) {
    let (mut delivered, mut reads) = (Vec::new(), Vec::new());
    while let Some(node) = nodes.iter_mut().find(|node| node.has_ready()) {
        let mut ready = node.ready();
        node.store().wl().append(ready.entries()).unwrap();
        ready.hs().into_iter().for_each(|hard| node.store().wl().set_hardstate(hard.clone()));
        reads.extend(ready.take_read_states());
        let mut sent = [ready.take_messages(), ready.take_persisted_messages()].concat();
        sent.extend(node.advance(ready).take_messages());
        node.advance_apply();
        for message in sent.into_iter().filter(|it| up.contains(&it.from) && up.contains(&it.to)) {
            nodes[message.to as usize - 1].step(message.clone()).unwrap();
            delivered.push(message);
        }
    }
    (delivered, reads)
}

fn main() {
    let logger = slog::Logger::root(slog::Discard, slog::o!());
    let store = || MemStorage::new_with_conf_state((vec![1, 2, 3], vec![]));
    let mut nodes = [1, 2, 3].map(|id| RawNode::new(&Config::new(id), store(), &logger).unwrap());
    nodes[0].campaign().unwrap();
    settle(&mut nodes, &[1, 2, 3]);
    nodes[1].read_index(b"first".to_vec());
    let (earlier, _) = settle(&mut nodes, &[1, 2]);
    nodes[2].campaign().unwrap();
    settle(&mut nodes, &[2, 3]);
    nodes[2].propose(vec![], b"x = 1".to_vec()).unwrap();
    settle(&mut nodes, &[2, 3]);
    println!("the new leader has committed index {}", nodes[2].raft.raft_log.committed);
    nodes[0].read_index(b"second".to_vec());
    println!("the old leader, alone: {:?}", settle(&mut nodes, &[]).1);
    for again in earlier.into_iter().filter(|it| it.to == 1) {
        println!("again: {:?}", again.msg_type);
        nodes[0].step(again).unwrap();
    }
    for read in settle(&mut nodes, &[]).1 {
        println!(
            "the old leader may answer {:?} at index {}",
            String::from_utf8_lossy(&read.request_ctx),
            read.index
        );
    }
}
