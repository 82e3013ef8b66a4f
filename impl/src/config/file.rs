//! Validates the limits and timers of a cluster file, and fills in their defaults.

use holdfast_cluster_file::{ConfigError, LimitTable, Source, TimerTable};
use toml::Spanned;

use super::{LONGEST_DATAGRAM, Limits, Timers};

pub(super) fn limits(table: &LimitTable, source: &Source<'_>) -> Result<Limits, ConfigError> {
    let usual = Limits::default();
    let within = |said: &Option<Spanned<usize>>, field: &str, usual, least, most| match said {
        None => Ok(usual),
        Some(said) if (least..=most).contains(said.get_ref()) => Ok(*said.get_ref()),
        Some(said) => {
            let problem = format!("{} is not within {least} and {most}", said.get_ref());
            Err(source.wrong(said.span(), &format!("limits.{field}"), problem))
        }
    };
    let many = 1 << 24;
    let at_least = |said: &Option<Spanned<u64>>, field: &str, usual| match said {
        None => Ok(usual),
        Some(said) if *said.get_ref() >= 1 << 16 => Ok(*said.get_ref()),
        Some(said) => {
            let problem =
                format!("{} is less than the minimum of {} bytes", said.get_ref(), 1 << 16);
            Err(source.wrong(said.span(), &format!("limits.{field}"), problem))
        }
    };
    Ok(Limits {
        datagram: within(&table.datagram, "datagram", usual.datagram, 256, LONGEST_DATAGRAM)?,
        message: within(&table.message, "message", usual.message, 65_536, u32::MAX as usize)?,
        queue: within(&table.queue, "queue", usual.queue, 1, many)?,
        waiting: within(&table.waiting, "waiting", usual.waiting, 1, many)?,
        batch: within(&table.batch, "batch", usual.batch, 1, many)?,
        log: at_least(&table.log, "log", usual.log)?,
        store: at_least(&table.store, "store", usual.store)?,
    })
}

pub(super) fn timers(table: &TimerTable, source: &Source<'_>) -> Result<Timers, ConfigError> {
    let usual = Timers::default();
    let duration = |said: &Option<Spanned<String>>, field, usual| match said {
        None => Ok(usual),
        Some(said) => super::timers::duration(said.get_ref())
            .map_err(|problem| source.wrong(said.span(), &format!("timers.{field}"), problem)),
    };
    let suspect = duration(&table.suspect, "suspect", usual.suspect)?;
    let timers = Timers {
        tick: duration(&table.tick, "tick", usual.tick)?,
        heartbeat: duration(&table.heartbeat, "heartbeat", usual.heartbeat)?,
        suspect,
        suspect_at_most: duration(&table.suspect_at_most, "suspect-at-most", suspect * 2)?,
        decide: duration(&table.decide, "decide", usual.decide)?,
        ack_timeout: duration(&table.ack_timeout, "ack-timeout", usual.ack_timeout)?,
        evict: duration(&table.evict, "evict", usual.evict)?,
        appoint: duration(&table.appoint, "appoint", usual.appoint)?,
        lazy_sync: duration(&table.lazy_sync, "lazy-sync", usual.lazy_sync)?,
        linger: duration(&table.linger, "linger", usual.linger)?,
        fallback: duration(&table.fallback, "fallback", usual.fallback)?,
        deadline: duration(&table.deadline, "deadline", usual.deadline)?,
        handoff: duration(&table.handoff, "handoff", usual.handoff)?,
        expire_hints: duration(&table.expire_hints, "expire-hints", usual.expire_hints)?,
        compare: duration(&table.compare, "compare", usual.compare)?,
        reap: duration(&table.reap, "reap", usual.reap)?,
    };
    let said = |said: &Option<Spanned<String>>| said.as_ref().map_or(0..0, Spanned::span);
    if timers.suspect_at_most < timers.suspect {
        let problem = "shorter than timers.suspect, which is its lower bound";
        return Err(source.wrong(said(&table.suspect_at_most), "timers.suspect-at-most", problem));
    }
    if timers.suspect < timers.heartbeat * 2 {
        let problem = "less than two heartbeats, so a single lost datagram would depose a leader: raise it, or lower timers.heartbeat";
        return Err(source.wrong(said(&table.suspect), "timers.suspect", problem));
    }
    if timers.deadline < timers.heartbeat * 2 {
        let problem = "less than two heartbeats, so a single lost datagram would make a request fail: raise it, or lower \
             timers.heartbeat";
        return Err(source.wrong(said(&table.deadline), "timers.deadline", problem));
    }
    Ok(timers)
}
