/// Tests of the recovery of PD, with scripted stores.
@NullMarked
package dev.cairn.pd.metadata.recovery;

import org.jspecify.annotations.NullMarked;
