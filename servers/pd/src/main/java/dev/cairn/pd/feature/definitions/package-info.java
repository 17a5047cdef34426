/// The definitions that a backup or a standby copies from PD.
@NullMarked
package dev.cairn.pd.feature.definitions;

import org.jspecify.annotations.NullMarked;
