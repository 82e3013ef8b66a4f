//! The names of the settings of certification and of its log, as they appear on command lines, in
//! cluster files and in reports.

use crate::Certification;
use holdfast_contract::settings;
use holdfast_contract::settings::{Configured, Setting, Table};
use holdfast_single_leader::SingleLeader;

impl Configured for Certification {
    fn table() -> Table<Self> {
        let own = settings![
            /// The number of replicas.
            log.replicas: "replicas <N>" in 1..=16,
            /// Which of a transaction's keys are checked for conflicts with concurrent
            /// transactions.
            certificate: "certificate <WHAT>",
            /// Which snapshot a transaction reads: the replica's local state, or a state that
            /// includes every acknowledged write.
            snapshot: "snapshot <RULE>",
        ];
        let of_log = SingleLeader::policies_of_a_log().into_iter();
        let of_log = of_log.map(|setting| setting.of(|of: &Self| &of.log, |of| &mut of.log));
        let settings: Vec<Setting<Self>> = own.into_iter().chain(of_log).collect();
        Table::new(Self::write_sets, 2, settings).fitting(|of| of.log.fits())
    }
}
