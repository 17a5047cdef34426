/// Tests of hot Regions.
@NullMarked
package dev.cairn.pd.schedule.hot;

import org.jspecify.annotations.NullMarked;
