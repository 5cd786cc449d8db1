//! Decides whether a volume would be lost with its node.

use crate::world::observed::{Live, Volume};

/// The provisioners that only create cloud disks or network file systems, which outlive any node.
const NETWORK_PROVISIONERS: &[&str] = &[
    "block.csi.vultr.com",
    "blockvolume.csi.oraclecloud.com",
    "cinder.csi.openstack.org",
    "com.tencent.cloud.csi.cbs",
    "csi.hetzner.cloud",
    "csi.scaleway.com",
    "csi.vsphere.vmware.com",
    "disk.csi.azure.com",
    "diskplugin.csi.alibabacloud.com",
    "dobs.csi.digitalocean.com",
    "ebs.csi.aws.com",
    "ebs.csi.eks.amazonaws.com",
    "efs.csi.aws.com",
    "file.csi.azure.com",
    "filestore.csi.storage.gke.io",
    "kubernetes.io/aws-ebs",
    "kubernetes.io/azure-disk",
    "kubernetes.io/azure-file",
    "kubernetes.io/cinder",
    "kubernetes.io/gce-pd",
    "linodebs.csi.linode.com",
    "pd.csi.storage.gke.io",
    "vpc.block.csi.ibm.io",
];

/// Whether a volume's data depends on one node.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Locality {
    /// The volume is tied to one node.
    Local,
    /// Other nodes can mount the volume.
    Portable,
    /// Nothing shows that the volume is portable, so it has to be treated as local.
    Unknown,
}

impl Locality {
    /// Classifies a PVC's volume by its type and node affinity. If those are unread or inconclusive, falls back to the
    /// provisioner that the PVC names, which needs no permission outside the namespace.
    pub(crate) fn of(pvc: &str, volume: Option<&Volume>, live: &Live) -> Self {
        let provisioner = live.provisioners.get(pvc).map(String::as_str);
        let is_local =
            |volume: &Volume| volume.pinned_node().is_some() || live.host_path_volumes.contains(&volume.name);
        if volume.is_some_and(is_local) {
            Locality::Local
        } else if volume.is_some_and(Volume::is_mountable_on_new_nodes)
            || provisioner.is_some_and(|name| NETWORK_PROVISIONERS.contains(&name))
        {
            Locality::Portable
        } else {
            Locality::Unknown
        }
    }
}
