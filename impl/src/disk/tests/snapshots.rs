use holdfast_models::vocabulary::Value;
use proptest::prelude::*;
use serde::de::{DeserializeOwned, Deserializer};
use serde::{Deserialize, Serialize};

use crate::disk::files::{FORMAT, Head, encode, payload, snapshot_name};
use crate::disk::record::write_record;
use crate::disk::snapshot::{Checked, LENGTHS, Lengths, write};
use crate::disk::{Disk, DiskError, DiskIdentity, FaultyDisk};

const US: DiskIdentity = DiskIdentity { cluster: 1, replica: 2 };

/// A snapshot file for which the whole state was encoded in memory.
fn made_whole(value: &impl Serialize, record: usize) -> Vec<u8> {
    let (mut content, value) = (Vec::new(), payload(value));
    write_record(&mut content, 9, 0, &payload(&Head::new(US, 7)));
    value.chunks(record).for_each(|part| write_record(&mut content, 9, 0, part));
    content
}

fn read<T: DeserializeOwned>(content: &[u8], lengths: Lengths) -> Result<T, DiskError> {
    let disk = FaultyDisk::default();
    disk.append("snapshot", content).expect("there is room");
    Checked::open(&disk, "snapshot", lengths)?.durable(US, 7)
}

proptest! {
    #[test]
    fn a_snapshot_in_pieces_has_the_bytes_of_a_whole_one_and_is_read_back(
        values in prop::collection::vec(prop::collection::vec(any::<u8>(), 0..90), 0..12),
        (piece, record) in (1..9_usize, 1..90_usize),
        (place, bit) in (any::<prop::sample::Index>(), 0..8_u8),
    ) {
        let values: Vec<_> = values.iter().map(|bytes| Value::from(bytes.as_slice())).collect();
        let (disk, lengths) = (FaultyDisk::default(), Lengths { piece: 8 * piece, record: 8 * record });
        let length = write(&disk, (Head::new(US, 7), 9), &values, lengths).expect("there is room");
        let mut content = disk.read(&snapshot_name(7)).expect("it was written");
        prop_assert_eq!(length, content.len() as u64);
        prop_assert_eq!(&content, &made_whole(&values, lengths.record));
        prop_assert_eq!(read::<Vec<Value>>(&content, lengths).expect("it is whole"), values);
        let place = place.index(content.len());
        prop_assert!(read::<Vec<Value>>(&content[..place], lengths).is_err());
        content[place] ^= 1 << bit;
        prop_assert!(read::<Vec<Value>>(&content, lengths).is_err());
    }
}

#[test]
fn a_type_that_borrows_from_its_input_is_read() {
    struct Length(usize);
    impl<'de> Deserialize<'de> for Length {
        fn deserialize<D: Deserializer<'de>>(from: D) -> Result<Self, D::Error> {
            <&str>::deserialize(from).map(|text| Self(text.len()))
        }
    }
    let content = made_whole(&"x".repeat(100), 40);
    let Length(length) = read(&content, Lengths { piece: 16, record: 40 }).expect("it is whole");
    assert_eq!(length, 100);
}

#[test]
fn what_a_newer_release_wrote_is_refused_as_that() {
    let newer = Head { format: FORMAT + 1, ..Head::new(US, 7) };
    let refused =
        |content: &[u8]| read::<bool>(content, LENGTHS).expect_err("it is newer").to_string();
    let said = refused(&encode(&newer, 9, &true));
    assert!(said.contains("written in format 6 by another release"), "{said}");
    let said = refused(&encode(&Head::new(US, 7), 9, &7_u8));
    assert!(said.contains("a newer release may have written it"), "{said}");
}
