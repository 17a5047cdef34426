/// The cluster's format level: where PD stores it and when PD raises it. See
/// docs/internals/compatibility.md.
@NullMarked
package dev.cairn.pd.metadata.format;

import org.jspecify.annotations.NullMarked;
