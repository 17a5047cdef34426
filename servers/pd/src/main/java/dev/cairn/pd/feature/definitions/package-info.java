/// The part of PD's metadata that a backup or a standby copies.
@NullMarked
package dev.cairn.pd.feature.definitions;

import org.jspecify.annotations.NullMarked;
