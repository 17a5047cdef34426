/// Resource groups, which TiDB consults for every request. Cairn enforces no quota, so it accepts
/// only groups that set none; see [dev.cairn.pd.service.resourcegroup.ResourceGroups].
@NullMarked
package dev.cairn.pd.service.resourcegroup;

import org.jspecify.annotations.NullMarked;
