package dev.cairn.client.lock;

import java.time.Instant;

/// Who has a lock, and until when.
///
/// @param expiresAt when the lock is free unless it is renewed, by PD's timestamps
public record Grant(Holder holder, Instant expiresAt) {}
