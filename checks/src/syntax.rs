//! Parses a folder of Rust sources into its types and functions, with their doc comments.

#![cfg_attr(
    not(feature = "documents"),
    allow(dead_code, reason = "only specifications list types")
)]

use std::fs;
use std::path::{Path, PathBuf};

use syn::spanned::Spanned;
use syn::{Attribute, Expr, Fields, ImplItem, Item, Lit, Meta};

use crate::error::Failure;
use crate::files::{self, failed};

/// What the files of a folder declare, in the order of their names.
#[derive(Default)]
pub(crate) struct Syntax {
    pub(crate) types: Vec<Type>,
    pub(crate) functions: Vec<Function>,
}

/// A struct or an enum.
pub(crate) struct Type {
    pub(crate) name: String,
    pub(crate) about: String,
    pub(crate) is_enum: bool,
    pub(crate) members: Vec<Member>,
}

/// A field with its type, or a variant with its fields. Fields of tuples have no names.
pub(crate) struct Member {
    pub(crate) name: String,
    pub(crate) content: String,
    pub(crate) about: String,
}

pub(crate) struct Function {
    pub(crate) name: String,
    /// Its file, from the root of the project.
    pub(crate) file: PathBuf,
    /// The line of its name.
    pub(crate) line: usize,
    /// The lines of its comment.
    pub(crate) comment: Vec<String>,
    pub(crate) body: String,
    /// The first line of its body.
    body_line: usize,
}

impl Syntax {
    /// Reads the file or folder `path` below `root`.
    pub(crate) fn read(root: &Path, path: &str) -> Result<Self, Failure> {
        let mut sources = Self::default();
        for file in files_below(&root.join(path), "rs")? {
            sources.add(file.strip_prefix(root).unwrap_or(&file), &files::read(&file)?)?;
        }
        Ok(sources)
    }

    pub(crate) fn add(&mut self, file: &Path, text: &str) -> Result<(), Failure> {
        let syntax = syn::parse_file(text).map_err(|error| files::invalid(file, error))?;
        let function = |name: &syn::Ident, attributes: &[Attribute], body: &syn::Block| Function {
            name: name.to_string(),
            file: file.to_owned(),
            line: name.span().start().line,
            comment: comment(attributes),
            body: source(body),
            body_line: body.span().start().line,
        };
        let declared = |name: &syn::Ident, attributes: &[Attribute], is_enum, members| Type {
            name: name.to_string(),
            about: summary(attributes),
            is_enum,
            members,
        };
        for item in &syntax.items {
            if let Item::Struct(of) = item {
                self.types.push(declared(&of.ident, &of.attrs, false, fields(&of.fields)));
            } else if let Item::Enum(of) = item {
                let variants = of.variants.iter().map(|variant| Member {
                    name: variant.ident.to_string(),
                    content: listed(&fields(&variant.fields)),
                    about: summary(&variant.attrs),
                });
                self.types.push(declared(&of.ident, &of.attrs, true, variants.collect()));
            } else if let Item::Fn(of) = item {
                self.functions.push(function(&of.sig.ident, &of.attrs, &of.block));
            } else if let Item::Impl(of) = item {
                for item in &of.items {
                    let ImplItem::Fn(of) = item else { continue };
                    self.functions.push(function(&of.sig.ident, &of.attrs, &of.block));
                }
            }
        }
        Ok(())
    }

    pub(crate) fn find(&self, name: &str) -> Result<&Type, Failure> {
        let found = self.types.iter().find(|known| known.name == name);
        found.ok_or_else(|| Failure::Usage(format!("no type is called {name}")))
    }
}

impl Function {
    /// The number and the title of each rule in its comment.
    pub(crate) fn rules(&self) -> impl Iterator<Item = (&str, &str)> {
        self.comment.iter().filter_map(|line| rule_heading(line))
    }

    /// The first line of its body that names `variant` by its path, as in `Message::Vote`.
    pub(crate) fn line_naming(&self, variant: &str) -> Option<usize> {
        let path = format!("::{variant}");
        let names_it = |line: &str| {
            line.split(&path).skip(1).any(|rest| !rest.starts_with(char::is_alphanumeric))
        };
        self.body.lines().position(names_it).map(|at| self.body_line + at)
    }

    /// A link to it, from a specification.
    pub(crate) fn link(&self) -> String {
        format!("[`{}`](../../{})", self.name, self.file.display())
    }
}

/// How the heading of a rule begins if the specification lists that rule on its first page.
pub(crate) const CORE_RULE: &str = "# Core rule ";

/// The number and the title in a line such as `# Rule 2.5: On request` or
/// `# Core rule 2.5: On request`. A heading without a colon has an empty title.
pub(crate) fn rule_heading(line: &str) -> Option<(&str, &str)> {
    let heading = line.strip_prefix("# Rule ").or_else(|| line.strip_prefix(CORE_RULE))?;
    Some(heading.split_once(": ").unwrap_or((heading, "")))
}

/// The file `path`, or the files below it that end with `extension`, sorted.
pub(crate) fn files_below(path: &Path, extension: &str) -> Result<Vec<PathBuf>, Failure> {
    if path.is_file() {
        let is_wanted = path.extension().is_some_and(|end| end == extension);
        return Ok(is_wanted.then(|| path.to_owned()).into_iter().collect());
    }
    let mut found = Vec::new();
    for entry in fs::read_dir(path).map_err(failed("reading", path))? {
        let entry = entry.map_err(failed("reading", path))?.path();
        // Skip the dangling symbolic links that editors leave.
        if entry.exists() {
            found.extend(files_below(&entry, extension)?);
        }
    }
    found.sort();
    Ok(found)
}

/// Fields in their order: `epoch: Epoch, granted: bool`.
pub(crate) fn listed(fields: &[Member]) -> String {
    let field = |Member { name, content, .. }: &Member| {
        if name.is_empty() { content.clone() } else { format!("{name}: {content}") }
    };
    fields.iter().map(field).collect::<Vec<_>>().join(", ")
}

fn fields(fields: &Fields) -> Vec<Member> {
    let member = |field: &syn::Field| Member {
        name: field.ident.as_ref().map(ToString::to_string).unwrap_or_default(),
        // How a collection is kept in memory does not matter.
        content: source(&field.ty).replace("BTree", "").replace("&'a [u8]", "Bytes"),
        about: summary(&field.attrs),
    };
    fields.iter().map(member).collect()
}

fn source(of: &impl Spanned) -> String {
    of.span().source_text().unwrap_or_default()
}

fn comment(attributes: &[Attribute]) -> Vec<String> {
    let line = |attribute: &Attribute| {
        let Meta::NameValue(pair) = &attribute.meta else { return None };
        let Expr::Lit(literal) = &pair.value else { return None };
        let Lit::Str(text) = &literal.lit else { return None };
        let text = text.value();
        pair.path.is_ident("doc").then(|| text.strip_prefix(' ').unwrap_or(&text).to_owned())
    };
    attributes.iter().filter_map(line).collect()
}

/// The first paragraph of a comment, without the links of rustdoc.
fn summary(attributes: &[Attribute]) -> String {
    let lines: Vec<_> =
        comment(attributes).into_iter().take_while(|line| !line.is_empty()).collect();
    lines
        .join(" ")
        .replace("[`", "`")
        .replace("`]", "`")
        .replace("crate::", "")
        .replace("Self::", "")
}
