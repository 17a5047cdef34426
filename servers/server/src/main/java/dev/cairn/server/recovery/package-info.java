/// A store's part in rebuilding lost PD metadata: it surveys its data and reports to PD. See
/// docs/internals/pd-recovery.md.
@NullMarked
package dev.cairn.server.recovery;

import org.jspecify.annotations.NullMarked;
