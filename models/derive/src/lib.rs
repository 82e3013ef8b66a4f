//! Derive macros for the types of a protocol. With them, a new field or message has to be written
//! in only one place.
//!
//! The derived traits are defined in `holdfast-contract`, which also re-exports these macros.

use proc_macro::TokenStream;
use proc_macro2::TokenStream as Tokens;
use quote::{format_ident, quote};
use syn::{Data, DataEnum, DeriveInput, Fields, LitStr, Member, Variant, parse_macro_input};

/// Derives the renaming of a type: each field is renamed, in every variant.
#[proc_macro_derive(Rename)]
pub fn rename(input: TokenStream) -> TokenStream {
    let DeriveInput { ident, data, .. } = parse_macro_input!(input);
    let arms = match data {
        Data::Struct(data) => arm(&quote!(Self), &data.fields),
        Data::Enum(DataEnum { variants, .. }) => variants
            .iter()
            .map(|variant| {
                let name = &variant.ident;
                arm(&quote!(Self::#name), &variant.fields)
            })
            .collect(),
        Data::Union(_) => {
            return refused(
                "a union is not supported, because its fields cannot be renamed one by one",
            );
        }
    };
    quote! {
        #[automatically_derived]
        impl ::holdfast_contract::renaming::Rename for #ident {
            fn renamed(&self, by: &::holdfast_contract::renaming::Renaming) -> Self {
                let _ = by;
                match self { #arms }
            }
        }
    }
    .into()
}

/// The arm that renames what is in `fields` of `path`.
fn arm(path: &Tokens, fields: &Fields) -> Tokens {
    let members: Vec<Member> = fields.members().collect();
    let bound: Vec<_> = (0..members.len()).map(|at| format_ident!("field_{at}")).collect();
    quote! {
        #path { #(#members: #bound),* } => #path {
            #(#members: ::holdfast_contract::renaming::Rename::renamed(#bound, by)),*
        },
    }
}

/// The kinds of a message or timer: the names of its variants as words, such as `request vote`.
#[proc_macro_derive(Kinds)]
pub fn kinds(input: TokenStream) -> TokenStream {
    let DeriveInput { ident, data, .. } = parse_macro_input!(input);
    let Data::Enum(DataEnum { variants, .. }) = data else {
        return refused("only an enum has kinds");
    };
    let names: Vec<_> = variants.iter().map(|variant| &variant.ident).collect();
    let told: Vec<_> = names.iter().map(|name| words(&name.to_string(), ' ')).collect();
    let labels: Vec<_> = names.iter().map(|name| words(&name.to_string(), '_')).collect();
    let numbers = 0..names.len();
    quote! {
        #[automatically_derived]
        impl ::holdfast_contract::protocol::Kinds for #ident {
            const KINDS: &'static [&'static str] = &[#(#told),*];
            const LABELS: &'static [&'static str] = &[#(#labels),*];

            fn kind(&self) -> &'static str {
                Self::KINDS[self.number()]
            }

            fn number(&self) -> usize {
                match self { #(Self::#names { .. } => #numbers),* }
            }
        }
    }
    .into()
}

/// The choices of a policy: its variants, named in kebab case or as `#[choice("name")]` says.
#[proc_macro_derive(Choices, attributes(choice))]
pub fn choices(input: TokenStream) -> TokenStream {
    let DeriveInput { ident, data, .. } = parse_macro_input!(input);
    let variants = match data {
        Data::Enum(data) if data.variants.iter().all(|variant| variant.fields.is_empty()) => {
            data.variants
        }
        Data::Enum(_) | Data::Struct(_) | Data::Union(_) => {
            return refused("only an enum without fields is a list of choices");
        }
    };
    let mut choices = Vec::new();
    for Variant { ident, attrs, .. } in &variants {
        let given = attrs.iter().find(|attribute| attribute.path().is_ident("choice"));
        let name = match given.map(|attribute| attribute.parse_args::<LitStr>()) {
            Some(Ok(name)) => name.value(),
            Some(Err(error)) => return error.to_compile_error().into(),
            None => words(&ident.to_string(), '-'),
        };
        choices.push(quote!((#name, Self::#ident)));
    }
    quote! {
        #[automatically_derived]
        impl ::holdfast_contract::protocol::Choices for #ident {
            const CHOICES: &'static [(&'static str, Self)] = &[#(#choices),*];
        }
    }
    .into()
}

/// `RequestVote` as `request vote`, with this character between the words.
fn words(name: &str, between: char) -> String {
    let mut words = String::new();
    for letter in name.chars() {
        if letter.is_uppercase() && !words.is_empty() {
            words.push(between);
        }
        words.extend(letter.to_lowercase());
    }
    words
}

fn refused(why: &str) -> TokenStream {
    syn::Error::new(proc_macro2::Span::call_site(), why).to_compile_error().into()
}
