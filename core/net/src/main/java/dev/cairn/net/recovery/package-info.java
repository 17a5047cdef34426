/// The JSON messages with which `cairn pd-recover`, PD and the stores rebuild lost PD metadata. See
/// docs/internals/pd-recovery.md.
@NullMarked
package dev.cairn.net.recovery;

import org.jspecify.annotations.NullMarked;
