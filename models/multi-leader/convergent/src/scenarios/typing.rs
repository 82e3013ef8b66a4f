//! Scenarios about interleaving: two clients concurrently type words at the same position, and the
//! letters of the two words must not be mixed.

use super::texts::{THREE_PEOPLE, TYPED_AND_ERASED, texts};
use super::*;
use crate::TextRule;
use holdfast_cluster::script::{erase, insert};

/// Two clients type a word each, forwards.
const TWO_WORDS: &[Client] = &[
    client(&[insert("t", 0, "a", 0), insert("t", 1, "b", 0)]),
    client(&[insert("t", 0, "x", 1), insert("t", 1, "y", 1)]),
];

/// Two clients type a word each, from its last character to its first.
const TWO_WORDS_BACKWARDS: &[Client] = &[
    client(&[insert("t", 0, "b", 0), insert("t", 0, "a", 0)]),
    client(&[insert("t", 0, "y", 1), insert("t", 0, "x", 1)]),
];

pub(super) const SECTION: Section<Convergent> = scenarios! { "Typing";
    "two-words-typed-forwards" [B50]
        "Under RGA, do two words typed left to right at the same place avoid being interleaved?"
        texts(TextRule::LaterFirst, 2), ONCE, TWO_WORDS;
        reached EVERYBODY_HAS_EVERYTHING, TWO_INSERTIONS_MEET;
        holds NO_INTERLEAVING_FORWARDS, EQUAL_UPDATES_MEAN_EQUAL_STORES;

    "two-words-typed-backwards" [B50]
        "Under RGA, do two words typed right to left at the same place avoid being interleaved?"
        texts(TextRule::LaterFirst, 2), ONCE, TWO_WORDS_BACKWARDS;
        reached EVERYBODY_HAS_EVERYTHING, TWO_INSERTIONS_MEET;
        holds NO_INTERLEAVING_FORWARDS;
        violated NO_INTERLEAVING_BACKWARDS 8;
        holds EQUAL_UPDATES_MEAN_EQUAL_STORES;

    "two-words-kept-together" [B50]
        "Do two words typed right to left at the same place avoid being interleaved if insertions name both neighbours?"
        texts(TextRule::RunsTogether, 2), ONCE, TWO_WORDS_BACKWARDS;
        reached EVERYBODY_HAS_EVERYTHING, TWO_INSERTIONS_MEET;
        holds PARTS_FIT_TOGETHER, EQUAL_UPDATES_MEAN_EQUAL_STORES, ELEMENTS_STAND_IN_ONE_ORDER,
            INSERTIONS_STAND_WHERE_ASKED, NO_INTERLEAVING_FORWARDS, NO_INTERLEAVING_BACKWARDS;

    "runs-together-forwards" [B50]
        "Do two words typed left to right at the same place avoid being interleaved if insertions name both neighbours?"
        texts(TextRule::RunsTogether, 2), ONCE, TWO_WORDS;
        reached EVERYBODY_HAS_EVERYTHING, TWO_INSERTIONS_MEET;
        holds EQUAL_UPDATES_MEAN_EQUAL_STORES, ELEMENTS_STAND_IN_ONE_ORDER,
            INSERTIONS_STAND_WHERE_ASKED, NO_INTERLEAVING_FORWARDS, NO_INTERLEAVING_BACKWARDS;

    "runs-together-typed-and-erased" [B50]
        "Do two words avoid being interleaved if one author also erases, and insertions name both neighbours?"
        texts(TextRule::RunsTogether, 2), ONCE, TYPED_AND_ERASED;
        reached EVERYBODY_HAS_EVERYTHING, AN_ELEMENT_IS_ERASED;
        holds PARTS_FIT_TOGETHER, EQUAL_UPDATES_MEAN_EQUAL_STORES, ELEMENTS_STAND_IN_ONE_ORDER,
            INSERTIONS_STAND_WHERE_ASKED, NO_INTERLEAVING_FORWARDS, NO_INTERLEAVING_BACKWARDS;

    "runs-together-by-three" [B50]
        "Do three words typed at three replicas avoid being interleaved if insertions name both neighbours?"
        texts(TextRule::RunsTogether, 3), ONCE, THREE_PEOPLE;
        reached EVERYBODY_HAS_EVERYTHING, TWO_INSERTIONS_MEET;
        holds EQUAL_UPDATES_MEAN_EQUAL_STORES, ELEMENTS_STAND_IN_ONE_ORDER,
            INSERTIONS_STAND_WHERE_ASKED, NO_INTERLEAVING_FORWARDS, NO_INTERLEAVING_BACKWARDS;

    "typed-before-what-two-erase" [B50]
        "Does a word stay in one piece if it is typed before a character that two clients erase?"
        texts(TextRule::RunsTogether, 2), ONCE,
        &[
            client(&[
                insert("t", 0, "a", 0), insert("t", 1, "b", 0), erase("t", 0, 0),
                insert("t", 0, "x", 0),
            ]),
            client(&[erase("t", 0, 1)]),
        ];
        reached EVERYBODY_HAS_EVERYTHING, AN_ELEMENT_IS_ERASED;
        holds EQUAL_UPDATES_MEAN_EQUAL_STORES, INSERTIONS_STAND_WHERE_ASKED,
            NO_INTERLEAVING_FORWARDS, NO_INTERLEAVING_BACKWARDS;
};
