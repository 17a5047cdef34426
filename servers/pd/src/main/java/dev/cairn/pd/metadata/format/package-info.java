/// The cluster's format level: where PD stores it and when PD raises it. See docs/upgrades.md.
@NullMarked
package dev.cairn.pd.format;

import org.jspecify.annotations.NullMarked;
