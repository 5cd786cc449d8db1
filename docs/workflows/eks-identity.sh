#!/bin/sh
# Lets GitHub Actions jobs act as a ServiceAccount on Amazon EKS, without a stored token. docs/pull-requests.md
# explains it.
#
#   eks-identity.sh CLUSTER REPO planner|deployer
#
# It creates the IAM role etcd-planner or etcd-deployer, lets that role impersonate the ServiceAccount, and writes
# planner.kubeconfig or deployer.kubeconfig. Any job in the GitHub environment etcd-plan or etcd can assume the role,
# so first restrict that environment to your default branch.
#
# It needs version 2 of the AWS CLI, kubectl and jq. It switches your kubeconfig's context to CLUSTER.
set -eu

usage() {
  echo "usage: $0 CLUSTER REPO planner|deployer" >&2
  exit 1
}

[ $# -eq 3 ] || usage
cluster=$1
repo=$2
name=$3
case $name in
  planner) environment=etcd-plan ;;
  deployer) environment=etcd ;;
  *) usage ;;
esac

export AWS_PAGER=""
issuer=token.actions.githubusercontent.com
account=$(aws sts get-caller-identity --query Account --output text)
aws eks update-kubeconfig --name "$cluster"

trust_policy=$(cat << END
{
  "Version": "2012-10-17",
  "Statement": [{
    "Effect": "Allow",
    "Action": "sts:AssumeRoleWithWebIdentity",
    "Principal": {"Federated": "arn:aws:iam::${account}:oidc-provider/${issuer}"},
    "Condition": {
      "StringEquals": {"${issuer}:aud": "sts.amazonaws.com"},
      "StringLike": {"${issuer}:sub": "${repo}:environment:${environment}"}
    }
  }]
}
END
)
aws iam create-role --role-name "etcd-$name" --max-session-duration 7200 \
  --assume-role-policy-document "$trust_policy"

# Wait until IAM has propagated the new role.
sleep 15
aws eks create-access-entry --cluster-name "$cluster" --username "etcd-$name" \
  --principal-arn "arn:aws:iam::${account}:role/etcd-$name"
kubectl -n etcdctl-stack create role "as-$name" \
  --verb=impersonate --resource=serviceaccounts --resource-name="$name"
kubectl -n etcdctl-stack create rolebinding "as-$name" --role="as-$name" --user="etcd-$name"

# Leave out your AWS_PROFILE. Write a single line, because GitHub hides every line of a secret in its logs, even a
# lone brace.
kubeconfig=$(kubectl config view --minify --flatten --output json)
printf '%s\n' "$kubeconfig" |
  jq -c --arg user "system:serviceaccount:etcdctl-stack:$name" \
    '.users[0].user.as = $user | del(.users[0].user.exec.env)' > "$name.kubeconfig"
