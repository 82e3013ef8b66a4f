//! The wording of an answer about a database product.

use holdfast_contract::vocabulary::ReplicaSet;
use holdfast_databases::products::{Chosen, ClientGuarantee, Product};

use crate::command::ask::words::{self, Words};

impl words::Product for Product {
    fn says(&self, guarantee: ClientGuarantee, is_kept: bool) -> String {
        Self::says(self, guarantee, is_kept)
    }

    fn completed(&self, steps: Vec<String>) -> Vec<String> {
        Self::completed(self, steps)
    }
}

/// The words for a product with these settings.
pub(super) fn of_product(product: &'static Product, chosen: &Chosen<'_>) -> Words {
    Words {
        subject: product.words.name.to_owned(),
        replicas: product.replicas(chosen, usize::from(ReplicaSet::CAPACITY)),
        leader: product.words.leader.to_owned(),
        follower: product.words.follower.to_owned(),
        product: Some(product),
        promoter: chosen.promoter(),
        proviso: chosen.conditions(),
        design: Some(chosen.design()),
        phrases: chosen.phrases(),
    }
}
