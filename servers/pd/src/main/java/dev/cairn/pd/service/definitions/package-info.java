/// The part of PD's metadata that backups carry and restores bring back.
@NullMarked
package dev.cairn.pd.service.definitions;

import org.jspecify.annotations.NullMarked;
