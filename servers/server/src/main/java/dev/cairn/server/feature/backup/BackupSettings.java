package dev.cairn.server.feature.backup;

import static dev.cairn.base.config.Online.Effect.AT_ONCE;

import dev.cairn.base.config.Default;
import dev.cairn.base.config.Online;

/// The `[backup]` section.
///
/// @param allowPlaintext Whether a store with encryption at rest writes backups that have neither a
///   key nor server-side encryption. It is checked when a full backup, or a store's work on the
///   log, starts.
public record BackupSettings(@Default("false") @Online(AT_ONCE) boolean allowPlaintext) {}
