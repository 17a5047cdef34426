/// Hot Region statistics, kept by [dev.cairn.pd.hot.HotRegionCache].
@NullMarked
package dev.cairn.pd.hot;

import org.jspecify.annotations.NullMarked;
