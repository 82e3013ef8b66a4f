# Alerts for Prometheus, about a job called "holdfast". spec-docs/nodes/runbook.md explains them.
groups:
  - name: holdfast
    rules:
      - alert: NodeDown
        expr: up{job="holdfast"} == 0
        for: 1m
      - alert: ReplicaInDoubt
        expr: holdfast_in_doubt == 1
        for: 1m
      - alert: StoreNearlyFull
        expr: holdfast_store_bytes > 0.8 * holdfast_store_limit_bytes
      - alert: CertificateExpires
        expr: holdfast_certificate_expiry_timestamp_seconds - time() < 14 * 86400
      - alert: NodesDisagree
        expr: rate(holdfast_dropped_total{reason=~"forged|other_configuration|other_cluster|version|old_boot"}[5m]) > 0
        for: 5m
      - alert: FollowerCannotCatchUp
        expr: rate(holdfast_dropped_total{reason="oversized"}[5m]) > 0
      - alert: FollowerLags
        expr: scalar(max(holdfast_log_applied)) - holdfast_log_applied > 100000
        for: 5m
      - alert: UpdatesPileUp
        expr: holdfast_untold > 100000 or holdfast_region_kept > 100000 or holdfast_handed_in > 1000
        for: 5m
      - alert: KeysBlocked
        expr: holdfast_lock_prepared > 0
        for: 5m
      - alert: UnsupportedCommands
        # A series begins at 1, so `increase` would miss the first use of a command.
        expr: holdfast_unsupported_commands_total{command!~"client.*|p?subscribe"} unless holdfast_unsupported_commands_total == holdfast_unsupported_commands_total offset 10m
