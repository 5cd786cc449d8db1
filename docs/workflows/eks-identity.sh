#!/bin/sh
# Lets GitHub Actions jobs act as a ServiceAccount on Amazon EKS, without a stored token. docs/pull-requests.md
# explains it.
#
#   eks-identity.sh CLUSTER REPO planner|deployer [ROLE]
#
# It creates the IAM role ROLE, which defaults to etcd-planner or etcd-deployer. It lets that role impersonate the
# ServiceAccount, and writes planner.kubeconfig or deployer.kubeconfig. Any job in the GitHub environment etcd-plan or
# etcd can assume the role, so first restrict that environment to your default branch.
#
# You can run it again, after a failure or for another cluster.
#
# It needs version 2 of the AWS CLI, kubectl and jq. It switches your kubeconfig's context to CLUSTER.
set -eu

usage() {
  echo "usage: $0 CLUSTER REPO planner|deployer [ROLE]" >&2
  exit 1
}

[ $# -eq 3 ] || [ $# -eq 4 ] || usage
cluster=$1
repo=$2
name=$3
role=${4:-etcd-$name}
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
if existing=$(aws iam get-role --role-name "$role" --query Role.AssumeRolePolicyDocument --output json 2> /dev/null); then
  if ! jq -en --argjson existing "$existing" --argjson wanted "$trust_policy" '$existing == $wanted' > /dev/null; then
    echo "the role $role exists with another trust policy: pass another name as ROLE" >&2
    exit 1
  fi
else
  aws iam create-role --role-name "$role" --max-session-duration 7200 \
    --assume-role-policy-document "$trust_policy"
  # Wait until IAM has propagated the new role.
  sleep 15
fi

principal=arn:aws:iam::${account}:role/$role
if ! aws eks describe-access-entry --cluster-name "$cluster" --principal-arn "$principal" > /dev/null 2>&1; then
  aws eks create-access-entry --cluster-name "$cluster" --principal-arn "$principal" --username "$role"
fi
create() {
  manifest=$(kubectl -n etcdctl-stack create "$@" --dry-run=client --output yaml)
  printf '%s\n' "$manifest" | kubectl apply -f -
}
create role "as-$name" --verb=impersonate --resource=serviceaccounts --resource-name="$name"
create rolebinding "$role-as-$name" --role="as-$name" --user="$role"

# Leave out your AWS_PROFILE. Write a single line, because GitHub hides every line of a secret in its logs, even a
# lone brace.
kubeconfig=$(kubectl config view --minify --flatten --output json)
printf '%s\n' "$kubeconfig" |
  jq -c --arg user "system:serviceaccount:etcdctl-stack:$name" \
    '.users[0].user.as = $user | del(.users[0].user.exec.env)' > "$name.kubeconfig"
