//! A serializer that turns a value into the Rust expression that constructs it.

use std::fmt::Display;

use serde::ser::{self, Impossible, Serialize, Serializer};

use super::Source;

/// The type that is serialized as bits, but constructed from a list.
const BITS: &str = "ReplicaSet";

/// The type that is constructed by a function, because its field is private.
const MADE_OF: &str = "Links";

/// The type that is written as all safeguards minus those that are off.
const SAFEGUARDS: &str = "Safeguards";

/// The expression that constructs `value`. A type without literals, such as a map, is written in
/// its serialized form.
pub fn source(value: &impl Serialize) -> Source {
    value.serialize(Writer).unwrap_or_else(|error| Source::Text(error.to_string()))
}

struct Writer;

/// The error for a value that has no expression.
type Unwritten = serde::de::value::Error;

type Written = Result<Source, Unwritten>;

fn text(value: impl Display) -> Written {
    Ok(Source::Text(value.to_string()))
}

/// A sequence or struct whose elements are still being serialized.
struct Collected(Source);

impl Collected {
    fn parts(open: String, close: &'static str) -> Result<Self, Unwritten> {
        Ok(Self(Source::Parts(open, Vec::new(), close)))
    }

    fn fields(name: String) -> Result<Self, Unwritten> {
        Ok(Self(Source::Fields(name, Vec::new(), None)))
    }
}

macro_rules! as_text {
    ($($method:ident: $of:ty),+) => {
        $(fn $method(self, value: $of) -> Written { text(value) })+
    };
}

impl Serializer for Writer {
    type Ok = Source;
    type Error = Unwritten;
    type SerializeSeq = Collected;
    type SerializeTuple = Collected;
    type SerializeTupleStruct = Collected;
    type SerializeTupleVariant = Collected;
    type SerializeMap = Impossible<Source, Unwritten>;
    type SerializeStruct = Collected;
    type SerializeStructVariant = Collected;

    as_text!(
        serialize_bool: bool, serialize_i8: i8, serialize_i16: i16, serialize_i32: i32,
        serialize_i64: i64, serialize_u8: u8, serialize_u16: u16, serialize_u32: u32,
        serialize_u64: u64, serialize_f32: f32, serialize_f64: f64
    );

    fn serialize_char(self, value: char) -> Written {
        text(format!("{value:?}"))
    }

    fn serialize_str(self, value: &str) -> Written {
        text(format!("{value:?}"))
    }

    fn serialize_bytes(self, value: &[u8]) -> Written {
        text(format!("b\"{}\"", value.escape_ascii()))
    }

    fn serialize_none(self) -> Written {
        text("None")
    }

    fn serialize_some<T: Serialize + ?Sized>(self, value: &T) -> Written {
        Ok(Source::Parts("Some(".to_owned(), vec![value.serialize(Self)?], ")"))
    }

    fn serialize_unit(self) -> Written {
        text("()")
    }

    fn serialize_unit_struct(self, name: &'static str) -> Written {
        text(name)
    }

    fn serialize_unit_variant(self, name: &'static str, _: u32, variant: &'static str) -> Written {
        text(format!("{name}::{variant}"))
    }

    fn serialize_newtype_struct<T: Serialize + ?Sized>(
        self,
        name: &'static str,
        value: &T,
    ) -> Written {
        let value = value.serialize(Self)?;
        match value {
            Source::Text(bits) if name == BITS => {
                let bits: u32 = bits.parse().unwrap_or_default();
                let members = (0..u32::BITS).filter(|member| bits & 1 << member != 0);
                let members: Vec<_> = members.map(|member| member.to_string()).collect();
                text(format!("{name}::of(&[{}])", members.join(", ")))
            }
            Source::Parts(_, off, _) if name == SAFEGUARDS => {
                let off = off.iter().map(|one| format!(".without({})", one.lines(0, 0)));
                text(format!("{name}::ALL{}", off.collect::<String>()))
            }
            value if name == MADE_OF => Ok(Source::Parts(format!("{name}::of("), vec![value], ")")),
            value => Ok(Source::Parts(format!("{name}("), vec![value], ")")),
        }
    }

    fn serialize_newtype_variant<T: Serialize + ?Sized>(
        self,
        name: &'static str,
        _: u32,
        variant: &'static str,
        value: &T,
    ) -> Written {
        Ok(Source::Parts(format!("{name}::{variant}("), vec![value.serialize(Self)?], ")"))
    }

    fn serialize_seq(self, _: Option<usize>) -> Result<Collected, Unwritten> {
        Collected::parts("&[".to_owned(), "]")
    }

    fn serialize_tuple(self, _: usize) -> Result<Collected, Unwritten> {
        Collected::parts("(".to_owned(), ")")
    }

    fn serialize_tuple_struct(self, name: &'static str, _: usize) -> Result<Collected, Unwritten> {
        Collected::parts(format!("{name}("), ")")
    }

    fn serialize_tuple_variant(
        self,
        name: &'static str,
        _: u32,
        variant: &'static str,
        _: usize,
    ) -> Result<Collected, Unwritten> {
        Collected::parts(format!("{name}::{variant}("), ")")
    }

    fn serialize_map(self, _: Option<usize>) -> Result<Self::SerializeMap, Unwritten> {
        Err(ser::Error::custom("Default::default()"))
    }

    fn serialize_struct(self, name: &'static str, _: usize) -> Result<Collected, Unwritten> {
        Collected::fields(name.to_owned())
    }

    fn serialize_struct_variant(
        self,
        name: &'static str,
        _: u32,
        variant: &'static str,
        _: usize,
    ) -> Result<Collected, Unwritten> {
        Collected::fields(format!("{name}::{variant}"))
    }
}

macro_rules! collects {
    ($($of:ident $method:ident),+) => {
        $(impl ser::$of for Collected {
            type Ok = Source;
            type Error = Unwritten;

            fn $method<T: Serialize + ?Sized>(&mut self, value: &T) -> Result<(), Unwritten> {
                if let Source::Parts(_, parts, _) = &mut self.0 {
                    parts.push(value.serialize(Writer)?);
                }
                Ok(())
            }

            fn end(self) -> Written {
                Ok(self.0)
            }
        })+
    };
}

collects!(
    SerializeSeq serialize_element, SerializeTuple serialize_element,
    SerializeTupleStruct serialize_field, SerializeTupleVariant serialize_field
);

macro_rules! collects_fields {
    ($($of:ident),+) => {
        $(impl ser::$of for Collected {
            type Ok = Source;
            type Error = Unwritten;

            fn serialize_field<T: Serialize + ?Sized>(
                &mut self,
                name: &'static str,
                value: &T,
            ) -> Result<(), Unwritten> {
                if let Source::Fields(_, fields, _) = &mut self.0 {
                    fields.push((name, value.serialize(Writer)?));
                }
                Ok(())
            }

            fn end(self) -> Written {
                Ok(self.0)
            }
        })+
    };
}

collects_fields!(SerializeStruct, SerializeStructVariant);
