/// The layout of the timestamps that PD's timestamp oracle (TSO) allocates.
@NullMarked
package dev.cairn.base.tso;

import org.jspecify.annotations.NullMarked;
