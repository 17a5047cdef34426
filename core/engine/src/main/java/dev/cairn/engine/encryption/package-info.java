/// Encryption at rest for the data directory of a store or PD member: its settings, its keys, and
/// the conversion of existing files. Start at [dev.cairn.engine.encryption.DataEncryption]; see
/// also docs/internals/encryption.md.
@NullMarked
package dev.cairn.engine.encryption;

import org.jspecify.annotations.NullMarked;
