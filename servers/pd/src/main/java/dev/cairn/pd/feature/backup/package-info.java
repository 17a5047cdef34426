/// Log backup and the backup schedule in PD.
@NullMarked
package dev.cairn.pd.feature.backup;

import org.jspecify.annotations.NullMarked;
