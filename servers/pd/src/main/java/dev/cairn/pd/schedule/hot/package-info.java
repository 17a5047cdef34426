/// Hot Region statistics, kept by [dev.cairn.pd.schedule.hot.HotRegionCache].
@NullMarked
package dev.cairn.pd.schedule.hot;

import org.jspecify.annotations.NullMarked;
