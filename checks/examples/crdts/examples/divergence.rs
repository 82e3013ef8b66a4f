//! Shows, without using Holdfast, that two replicas of a map from the crate `crdts` can diverge.
//! Both apply the same four operations, each in a causal order.

use crdts::{CmRDT, MVReg, Map};

type Registers = Map<&'static str, MVReg<u8, char>, char>;

fn write(map: &mut Registers, me: char, key: &'static str, value: u8) -> <Registers as CmRDT>::Op {
    let context = map.read_ctx().derive_add_ctx(me);
    let change = map.update(key, context, |register, context| register.write(value, context));
    map.apply(change.clone());
    change
}

fn main() {
    let (mut a, mut b) = (Registers::new(), Registers::new());
    b.apply(write(&mut a, 'a', "y", 1));
    let from_a = write(&mut a, 'a', "x", 2);
    a.apply(write(&mut b, 'b', "x", 3));
    let delete = b.rm("x", b.get(&"x").derive_rm_ctx());
    b.apply(delete.clone());
    a.apply(delete);
    b.apply(from_a);
    let [a, b] = [a, b].map(|map| map.get(&"x").val.unwrap_or_default().read().val);
    println!("a reads {a:?}, b reads {b:?}");
}
